/** Arguments with which Node runs a program on the sources of the packages. */
export const onSources = [
  '--conditions=@litebus/source',
  `--import=${new URL('compile-cache.js', import.meta.url).href}`,
]
