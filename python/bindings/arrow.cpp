// Whoever takes a struct out of a capsule calls its `release`; what nobody took is released with the capsule. The
// `private_data` of a struct owns what it points to: the columns are shared with Python, so values outlive every table.
#include "python/bindings/arrow.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/base/variant.hpp"

// Names and layout are part of the interface.
extern "C" {
struct ArrowSchema {
  const char* format;
  const char* name;
  const char* metadata;
  std::int64_t flags;
  std::int64_t n_children;
  ArrowSchema** children;
  ArrowSchema* dictionary;
  void (*release)(ArrowSchema*);
  void* private_data;
};
struct ArrowArray {
  std::int64_t length;
  std::int64_t null_count;
  std::int64_t offset;
  std::int64_t n_buffers;
  std::int64_t n_children;
  const void** buffers;
  ArrowArray** children;
  ArrowArray* dictionary;
  void (*release)(ArrowArray*);
  void* private_data;
};
struct ArrowArrayStream {
  int (*get_schema)(ArrowArrayStream*, ArrowSchema*);
  int (*get_next)(ArrowArrayStream*, ArrowArray*);
  const char* (*get_last_error)(ArrowArrayStream*);
  void (*release)(ArrowArrayStream*);
  void* private_data;
};
}

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using kraft::overloaded;

constexpr std::int64_t kNullable = 2;  // ARROW_FLAG_NULLABLE

/// What a schema or an array points to.
template <class Struct>
struct Parts {
  std::vector<Struct> children{};
  std::vector<Struct*> child_pointers{};
  std::string name{};
  ColumnData column{};
  std::vector<std::uint8_t> bitmap{};
  std::vector<const void*> buffers{};
};

template <class Struct>
void release(Struct* what) {
  const std::unique_ptr<Parts<Struct>> parts(static_cast<Parts<Struct>*>(what->private_data));
  for (Struct& child : parts->children) {
    if (child.release != nullptr) child.release(&child);  // a consumer may have taken it
  }
  what->release = nullptr;
}

template <class Struct>
void own(Struct& what, std::unique_ptr<Parts<Struct>> parts) {
  for (Struct& child : parts->children) parts->child_pointers.push_back(&child);
  what.n_children = static_cast<std::int64_t>(parts->children.size());
  what.children = parts->child_pointers.data();
  what.release = &release<Struct>;
  what.private_data = parts.release();
}

ArrowSchema schema(const ColumnData& column) {
  auto parts = std::make_unique<Parts<ArrowSchema>>();
  parts->name = column->name;
  ArrowSchema schema{};
  schema.format = visit(overloaded{[](const report::Column::Numbers&) { return "l"; },
                                        [](const report::Column::Seeds&) { return "L"; },
                                        [](const report::Column::Reals&) { return "g"; },
                                        [](const report::Column::Texts&) { return "U"; }},
                             column->values);
  schema.name = parts->name.c_str();
  schema.flags = column->valid.empty() ? 0 : kNullable;
  own(schema, std::move(parts));
  return schema;
}

ArrowArray array(const ColumnData& column) {
  auto parts = std::make_unique<Parts<ArrowArray>>();
  ArrowArray array{};
  array.length = static_cast<std::int64_t>(column->size());
  if (!column->valid.empty()) {
    parts->bitmap.resize((column->size() + 7) / 8);
    for (std::size_t row = 0; row < column->size(); ++row) {
      if (column->has(row)) {
        parts->bitmap[row / 8] = static_cast<std::uint8_t>(parts->bitmap[row / 8] | 1U << row % 8);
      } else {
        ++array.null_count;
      }
    }
  }
  parts->buffers.push_back(parts->bitmap.empty() ? nullptr : parts->bitmap.data());
  visit(overloaded{[&](const report::Column::Texts& texts) {
                          parts->buffers.push_back(texts.offsets.data());
                          parts->buffers.push_back(texts.bytes.data());
                        },
                        [&](const auto& numbers) { parts->buffers.push_back(numbers.data()); }},
             column->values);
  parts->column = column;
  array.n_buffers = static_cast<std::int64_t>(parts->buffers.size());
  array.buffers = parts->buffers.data();
  own(array, std::move(parts));
  return array;
}

/// A batch is a struct whose fields are the columns.
ArrowSchema batch_schema(const std::vector<ColumnData>& columns) {
  auto parts = std::make_unique<Parts<ArrowSchema>>();
  for (const ColumnData& column : columns) parts->children.push_back(schema(column));
  ArrowSchema schema{};
  schema.format = "+s";
  schema.name = "";
  own(schema, std::move(parts));
  return schema;
}

ArrowArray batch(const std::vector<ColumnData>& columns) {
  auto parts = std::make_unique<Parts<ArrowArray>>();
  for (const ColumnData& column : columns) parts->children.push_back(array(column));
  parts->buffers.push_back(nullptr);  // no row is missing as a whole
  ArrowArray array{};
  array.length = columns.empty() ? 0 : static_cast<std::int64_t>(columns.front()->size());
  array.n_buffers = 1;
  array.buffers = parts->buffers.data();
  own(array, std::move(parts));
  return array;
}

struct Stream {
  std::vector<ColumnData> columns;
  bool read = false;
};

ArrowArrayStream stream(std::vector<ColumnData> columns) {
  ArrowArrayStream result{};
  result.get_schema = [](ArrowArrayStream* stream, ArrowSchema* out) {
    *out = batch_schema(static_cast<Stream*>(stream->private_data)->columns);
    return 0;
  };
  result.get_next = [](ArrowArrayStream* stream, ArrowArray* out) {
    auto* source = static_cast<Stream*>(stream->private_data);
    *out = source->read ? ArrowArray{} : batch(source->columns);  // without a `release`: the end
    source->read = true;
    return 0;
  };
  result.get_last_error = [](ArrowArrayStream*) -> const char* { return nullptr; };
  result.release = [](ArrowArrayStream* stream) {
    delete static_cast<Stream*>(stream->private_data);
    stream->release = nullptr;
  };
  result.private_data = new Stream{.columns = std::move(columns)};
  return result;
}

template <class Struct>
py::capsule capsule(Struct what, const char* name) {
  return py::capsule(new Struct(what), name, [](PyObject* capsule) {
    auto* left = static_cast<Struct*>(PyCapsule_GetPointer(capsule, PyCapsule_GetName(capsule)));
    if (left->release != nullptr) left->release(left);
    delete left;
  });
}

}  // namespace

py::tuple arrow_array(const ColumnData& column) {
  return py::make_tuple(capsule(schema(column), "arrow_schema"), capsule(array(column), "arrow_array"));
}

py::capsule arrow_stream(std::vector<ColumnData> columns) {
  return capsule(stream(std::move(columns)), "arrow_array_stream");
}

}  // namespace kraftsim::python
