# A workspace of its own, so that only those who build the site install its tools.
verifyDepsBeforeRun: install
allowBuilds:
  esbuild: false
