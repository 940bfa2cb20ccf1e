// Arrow's C data interface (https://arrow.apache.org/docs/format/CDataInterface.html), as far as columns need it, and
// its capsules for Python. Plain C structs: neither building nor importing the module takes an Arrow library.
#pragma once

#include <pybind11/pybind11.h>

#include <memory>
#include <vector>

#include "sim/analysis/experiment/frame.hpp"

namespace kraftsim::python {

using ColumnData = std::shared_ptr<const report::Column>;

/// What `__arrow_c_array__` returns: two capsules, of the column's type and of its values, which are not copied.
[[nodiscard]] pybind11::tuple arrow_array(const ColumnData& column);
/// What `__arrow_c_stream__` returns: a capsule with one batch that has these columns.
[[nodiscard]] pybind11::capsule arrow_stream(std::vector<ColumnData> columns);

}  // namespace kraftsim::python
