// Writing files from Python, with the same protection as on the command line.
#include <pybind11/stl.h>

#include "python/bindings/bindings.hpp"
#include "sim/support/output_file.hpp"

namespace kraftsim::python {

void bind_files(pybind11::module_& module) {
  module.def(
      "write_files",
      [](const std::vector<std::pair<std::string, std::string>>& contents) {
        scenario::OutputFiles files;
        for (const auto& [path, content] : contents) files.add(path, content);
        files.write();
      },
      pybind11::arg("files"),
      "Writes (path, content) pairs, each atomically. Raises OSError, before anything is written, if a path is a file "
      "that kraftsim has read, is read-only or occurs twice.");
}

}  // namespace kraftsim::python
