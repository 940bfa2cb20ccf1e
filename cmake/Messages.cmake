# generated/core/protocol/*.hpp: Kafka's messages as C++, made of the declarations in core/protocol/messages whenever one
# of them has changed.
file(GLOB declarations CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/core/protocol/messages/*.json)
set(generator ${PROJECT_SOURCE_DIR}/core/protocol/messages/generate.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${generator} ${declarations})
execute_process(COMMAND ${Python_EXECUTABLE} ${generator} ${PROJECT_BINARY_DIR}/generated/core/protocol ${declarations}
                COMMAND_ERROR_IS_FATAL ANY)
