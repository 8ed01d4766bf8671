# A workspace of its own, so that only those who build the site install its tools.
allowBuilds:
  esbuild: false
