// Splits addresses leniently: the checks of their syntax are in node_settings.cpp.
#include "sim/ops/config/addresses.hpp"

#include "sim/support/text.hpp"

namespace kraftsim::tools {

std::string address_host(std::string_view address) {
  if (const std::size_t scheme = address.find("://"); scheme != std::string_view::npos) {
    address.remove_prefix(scheme + 3);
  }
  address.remove_prefix(address.find('@') + 1);
  if (address.starts_with('[')) return support::lower(address.substr(1, address.find(']') - 1));
  address = address.substr(0, address.find(':'));
  if (address.ends_with('.')) address.remove_suffix(1);
  return support::lower(address);
}

bool is_unspecific_host(std::string_view host) {
  return host.empty() || host == "localhost" || host == "0.0.0.0" || host == "::" || host == "::1" ||
         host == "host.docker.internal" || (host.starts_with("127.") && is_ip_address(host)) ||
         host.find_first_of("${<%") != std::string_view::npos;
}

bool is_ip_address(std::string_view host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string_view::npos;
}

}  // namespace kraftsim::tools
