/* Loaded before the programs that tests start: stripping types and compiling the same sources is most of their start. */
import { enableCompileCache, flushCompileCache } from 'node:module'
import { env } from 'node:process'
import { setInterval } from 'node:timers'

const { directory } = enableCompileCache()
// For the processes that the program starts in turn.
if (directory !== undefined) env.NODE_COMPILE_CACHE ??= directory
// Node writes the cache at exit, and most of these programs are killed.
setInterval(flushCompileCache, 1000).unref()
