// Columns in Python. Numbers offer the buffer protocol, so that NumPy reads them in place and is needed neither to
// build nor to import the module. A buffer has no way to say that a value is missing; where one is, NumPy gets
// floating-point numbers with NaN instead, and Arrow the integers and a mask.
#include <fmt/format.h>
#include <pybind11/stl.h>

#include <algorithm>
#include <limits>

#include "core/base/overloaded.hpp"
#include "python/bindings/bindings.hpp"

namespace kraftsim::python {
namespace {

namespace py = pybind11;
using kraft::overloaded;
using Data = report::Column;

/// With a buffer of its own kind in Python; text has none.
struct Numbers : Column {
  explicit Numbers(ColumnData column) : Column{std::move(column)} {}
  std::vector<double> with_nan{};  // made when it is first asked for
};

py::buffer_info buffer(Numbers& column) {
  const auto size = static_cast<py::ssize_t>(column.data->size());
  const auto describe = [&](const auto& elements, const char* format) {
    using Element = typename std::decay_t<decltype(elements)>::value_type;
    // NumPy wants an address even of nothing.
    static constexpr Element kNone{};
    auto* first = const_cast<Element*>(elements.empty() ? &kNone : elements.data());
    return py::buffer_info(first, sizeof(Element), format, 1, {size}, {static_cast<py::ssize_t>(sizeof(Element))},
                           /*readonly=*/true);
  };
  return visit(overloaded{[&](const Data::Numbers& numbers) {
                                 if (column.data->valid.empty()) return describe(numbers, "q");
                                 if (column.with_nan.empty()) {
                                   for (std::size_t row = 0; row < numbers.size(); ++row) {
                                     column.with_nan.push_back(column.data->has(row)
                                                                   ? static_cast<double>(numbers[row])
                                                                   : std::numeric_limits<double>::quiet_NaN());
                                   }
                                 }
                                 return describe(column.with_nan, "d");
                               },
                               [&](const Data::Seeds& seeds) { return describe(seeds, "Q"); },
                               [&](const Data::Reals& reals) { return describe(reals, "d"); },
                               [](const Data::Texts&) { return py::buffer_info(); }},  // never: see `as_python`
                    column.data->values);
}

/// The Python object of a column.
py::object as_python(ColumnData column) {
  if (holds_alternative<Data::Texts>(column->values)) return py::cast(Column{std::move(column)});
  return py::cast(Numbers(std::move(column)));
}
py::object as_python(Data column) { return as_python(std::make_shared<const Data>(std::move(column))); }

py::object value(const Data& column, std::size_t row) {
  if (!column.has(row)) return py::none();
  return visit(overloaded{[&](const Data::Texts& texts) -> py::object {
                                 const std::string_view text = texts.at(row);
                                 return py::str(text.data(), text.size());
                               },
                               [&](const auto& numbers) -> py::object { return py::cast(numbers[row]); }},
                    column.values);
}

py::object item(const Column& column, py::ssize_t index) {
  const auto size = static_cast<py::ssize_t>(column.data->size());
  if (index < 0) index += size;
  if (index < 0 || index >= size) throw py::index_error("column index out of range");
  return value(*column.data, static_cast<std::size_t>(index));
}

/// These rows, in this order.
Data chosen(const Data& column, const std::vector<std::size_t>& rows) {
  Data out{.name = column.name, .unit = column.unit, .what = column.what, .values = {}};
  visit(
      [&](const auto& all) {
        std::decay_t<decltype(all)> some;
        for (const std::size_t row : rows) {
          if constexpr (std::is_same_v<decltype(some), Data::Texts>) {
            some.push_back(all.at(row));
          } else {
            some.push_back(all[row]);
          }
        }
        out.values = std::move(some);
      },
      column.values);
  if (column.valid.empty()) return out;
  for (const std::size_t row : rows) out.valid.push_back(column.valid[row]);
  if (std::ranges::count(out.valid, 0) == 0) out.valid.clear();
  return out;
}

py::object slice(const Column& column, const py::slice& which) {
  std::size_t start = 0;
  std::size_t stop = 0;
  std::size_t step = 0;
  std::size_t length = 0;
  if (!which.compute(column.data->size(), &start, &stop, &step, &length)) throw py::error_already_set();
  std::vector<std::size_t> rows;
  for (std::size_t i = 0; i < length; ++i) rows.push_back(start + i * step);  // a negative step wraps, and arrives
  return as_python(chosen(*column.data, rows));
}

py::object drop_missing(const Column& column) {
  if (column.data->valid.empty()) return as_python(column.data);
  std::vector<std::size_t> rows;
  for (std::size_t row = 0; row < column.data->size(); ++row) {
    if (column.data->has(row)) rows.push_back(row);
  }
  return as_python(chosen(*column.data, rows));
}

py::object to_masked(const Column& column) {
  Data whole = *column.data;
  const std::vector<std::uint8_t> valid = std::move(whole.valid);
  whole.valid.clear();
  std::vector<bool> missing;
  for (const std::uint8_t one : valid) missing.push_back(one == 0);
  const py::module_ numpy = py::module_::import("numpy");
  const py::object values = numpy.attr("asarray")(as_python(std::move(whole)));
  if (missing.empty()) missing.resize(column.data->size());
  return numpy.attr("ma").attr("array")(values, py::arg("mask") = missing);
}

/// NumPy calls this for text only, because it prefers a buffer. Type checkers need it for numbers too.
py::object to_array(const py::object& self, const py::object& type, const py::object& copy) {
  const py::object values = py::isinstance<Numbers>(self) ? py::object(py::memoryview(self)) : py::list(self);
  return py::module_::import("numpy").attr(py::bool_(copy) ? "array" : "asarray")(values, type);
}

const char* dtype(const Column& column) {
  return visit(
      overloaded{[](const Data::Numbers&) { return "int64"; }, [](const Data::Seeds&) { return "uint64"; },
                 [](const Data::Texts&) { return "str"; }, [](const Data::Reals&) { return "float64"; }},
      column.data->values);
}

std::string repr(const Column& column) {
  return fmt::format("<column {} {}[{}]{}{}>", column.data->name, dtype(column), column.data->size(),
                     column.data->unit.empty() ? "" : " ", column.data->unit);
}

// ---- to and from bytes ----

template <class Element>
py::bytes bytes_of(const std::vector<Element>& elements) {
  return {reinterpret_cast<const char*>(elements.data()), elements.size() * sizeof(Element)};
}

template <class Element>
std::vector<Element> elements_of(const py::handle& bytes) {
  const std::string_view raw = py::cast<std::string_view>(bytes);
  std::vector<Element> elements(raw.size() / sizeof(Element));
  std::copy_n(raw.data(), elements.size() * sizeof(Element), reinterpret_cast<char*>(elements.data()));
  return elements;
}

py::tuple state(const Column& column) {
  const Data& data = *column.data;
  return visit(
      overloaded{[&](const Data::Texts& texts) -> py::tuple {
                   return py::make_tuple(data.name, data.unit, data.what, bytes_of(data.valid), data.values.index(),
                                         bytes_of(texts.offsets), py::bytes(texts.bytes));
                 },
                 [&](const auto& numbers) -> py::tuple {
                   return py::make_tuple(data.name, data.unit, data.what, bytes_of(data.valid), data.values.index(),
                                         bytes_of(numbers));
                 }},
      data.values);
}

/// Of either class.
template <class Class>
Class restored(const py::tuple& state) {
  Data column{.name = py::cast<std::string>(state[0]),
              .unit = py::cast<std::string>(state[1]),
              .what = py::cast<std::string>(state[2]),
              .values = {},
              .valid = elements_of<std::uint8_t>(state[3])};
  switch (py::cast<int>(state[4])) {
    case 0: column.values = elements_of<std::int64_t>(state[5]); break;
    case 1: column.values = elements_of<std::uint64_t>(state[5]); break;
    case 3: column.values = elements_of<double>(state[5]); break;
    case 2:
      column.values = Data::Texts{.offsets = elements_of<std::int64_t>(state[5]),
                                  .bytes = py::cast<std::string>(state[6])};
      break;
  }
  return Class{std::make_shared<const Data>(std::move(column))};
}

/// A column of Python's values, int and None or str, each in so many rows.
py::object made(const std::string& name, const std::string& unit, const std::string& what, const py::sequence& values,
                std::size_t rows) {
  Data out{.name = name, .unit = unit, .what = what, .values = {}};
  const bool text = values.size() > 0 && py::isinstance<py::str>(values[0]);
  if (text) out.values = Data::Texts{};
  for (const py::handle& value : values) {
    if (text) {
      const std::string one = py::cast<std::string>(value);
      for (std::size_t i = 0; i < rows; ++i) get<Data::Texts>(out.values).push_back(one);
    } else {
      auto& numbers = get<Data::Numbers>(out.values);
      numbers.insert(numbers.end(), rows, value.is_none() ? 0 : py::cast<std::int64_t>(value));
      out.valid.insert(out.valid.end(), rows, value.is_none() ? 0 : 1);
    }
  }
  if (std::ranges::count(out.valid, 0) == 0) out.valid.clear();
  return as_python(std::move(out));
}

}  // namespace

py::list shown(std::vector<report::Frame> frames) {
  py::list out;
  for (report::Frame& frame : frames) {
    py::list columns;
    for (Data& column : frame.columns) columns.append(as_python(std::move(column)));
    out.append(py::make_tuple(frame.name, frame.what, std::move(columns)));
  }
  return out;
}

void bind_column(py::module_& module) {
  const auto text = [](std::string Data::* member) {
    return [member](const Column& column) { return column.data.get()->*member; };
  };
  py::class_<Column>(
      module, "Column",
      "A read-only column of a result: a sequence of int or str, with None for missing values.\n\n"
      "`numpy.asarray(column)` does not copy the data, unless values are missing: it then returns floats\n"
      "with NaN. polars, pandas, pyarrow and DuckDB read columns and tables through Arrow.")
      .def("__len__", [](const Column& column) { return column.data->size(); })
      .def("__getitem__", &item, py::arg("index"))
      .def("__getitem__", &slice, py::arg("rows"))
      .def(
          "__eq__",
          [](const Column& a, const Column& b) {
            return a.data->name == b.data->name && a.data->valid == b.data->valid && state(a).equal(state(b));
          },
          py::is_operator())
      .def("__repr__", &repr)
      .def("__array__", &to_array, py::arg("dtype") = py::none(), py::arg("copy") = py::none())
      .def(py::pickle(&state, &restored<Column>))
      .def(
          "__arrow_c_array__", [](const Column& column, const py::object&) { return arrow_array(column.data); },
          py::arg("requested_schema") = py::none())
      .def_property_readonly("name", text(&Data::name))
      .def_property_readonly("unit", text(&Data::unit),
                             "The unit: 'ns' (simulated), 'partition ns', 'count', 'bytes', 'ppm' or ''.")
      .def_property_readonly("description", text(&Data::what), "A short description of the column.")
      .def_property_readonly("dtype", &dtype, "The data type: 'int64', 'uint64', 'float64' or 'str'.")
      .def("__iter__",
           [](const py::object& self) { return py::reinterpret_steal<py::iterator>(PySeqIter_New(self.ptr())); })
      .def(
          "copy", [](const py::object& self) { return to_array(self, py::none(), py::bool_(true)); },
          "Returns a writable NumPy array with the same values.")
      .def("drop_missing", &drop_missing, "Returns the column without its missing values.")
      .def("to_masked", &to_masked,
           "Returns an integer numpy.ma.MaskedArray, exact even above 2**53, where a float would round.");
  py::class_<Numbers, Column>(module, "Numbers", py::buffer_protocol(),
                              "A numeric Column that NumPy reads without copying.")
      .def(py::pickle([](const Numbers& column) { return state(column); }, &restored<Numbers>))
      .def_buffer(&buffer);
  module.def("column", &made, py::arg("name"), py::arg("unit"), py::arg("what"), py::arg("values"),
             py::arg("rows") = 1, "A column of int and None, or of str, each in so many rows.");
  module.def(
      "arrow_stream",
      [](const std::vector<Column>& columns) {
        std::vector<ColumnData> data;
        for (const Column& column : columns) data.push_back(column.data);
        return arrow_stream(std::move(data));
      },
      py::arg("columns"));
}

}  // namespace kraftsim::python
