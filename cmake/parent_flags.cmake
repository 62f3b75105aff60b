# Undoes those flags of a project that includes this one with which the library would not compile, or not work. Only
# the targets of this project are affected.
if(MSVC)
  add_compile_options(/EHsc /GR /fp:precise /WX-)
else()
  add_compile_options(-fexceptions -frtti -fno-fast-math)
  if(NOT VALKEYXX_WERROR)
    add_compile_options(-w)  # -Wno-error would leave each -Werror=NAME in force
  endif()
endif()
