// BadRequest: what a tool was asked for makes no sense, or not with these settings. FileError is for what is wrong with
// a file.
#pragma once

#include <stdexcept>

namespace kraftsim::tools {

class BadRequest : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace kraftsim::tools
