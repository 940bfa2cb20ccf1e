# `cmake --install`: the command, the libraries kraftsim::core and kraftsim::sim with their headers, and the package that
# find_package(kraftsim) reads.
include(CMakePackageConfigHelpers)
include(GNUInstallDirs)
if(KRAFTSIM_COMMAND)
  install(TARGETS kraftsim)
endif()
if(KRAFTSIM_LIBRARIES OR KRAFTSIM_TRAINING)
  return()  # other projects could not link such libraries
endif()

set(headers ${CMAKE_INSTALL_INCLUDEDIR}/kraftsim)
install(TARGETS kraftsim_headers kraftsim_core kraftsim_sim EXPORT kraftsim INCLUDES DESTINATION ${headers})
install(DIRECTORY core sim ${PROJECT_BINARY_DIR}/generated/core DESTINATION ${headers}
        FILES_MATCHING PATTERN *.hpp REGEX "/sim/(cli|ops|web)$|/(search|messages|__pycache__)$" EXCLUDE)

set(package ${CMAKE_INSTALL_LIBDIR}/cmake/kraftsim)
install(EXPORT kraftsim NAMESPACE kraftsim:: FILE kraftsim-targets.cmake DESTINATION ${package})
write_basic_package_version_file(kraftsim-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES cmake/kraftsim-config.cmake ${PROJECT_BINARY_DIR}/kraftsim-config-version.cmake DESTINATION ${package})
