# How the site looks. build_site.py adds the folders and the navigation.
site_name: valkeyxx
site_description: A C++20 client for Valkey
use_directory_urls: false  # so that links also work without a web server
theme:
  name: material
  font: false  # the fonts of the reader's system; the theme would load others from the web
  features: [navigation.tabs, navigation.indexes, navigation.top]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Light colours}
extra:
  generator: false
extra_css: [site.css]
plugins:
  - search:
      separator: '[\s\-,:;=()\[\]<>"/&*]+|\.(?!\d)'  # so that `config::reads` and `a.within(1s)` are several words
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # the anchors that GitHub makes
