/* Loaded before the programs that tests start: stripping types and compiling the same sources is most of their start. */
import { enableCompileCache, flushCompileCache } from 'node:module'
import { setInterval } from 'node:timers'

enableCompileCache()
// Node writes the cache at exit, and most of these programs are killed.
setInterval(flushCompileCache, 1000).unref()
