import { performance } from 'node:perf_hooks'

const shortestSampleMs = 200

/** Returns a function that tells whether the event loop was busy for most of the time since its last sample. */
export function watchEventLoop(): () => boolean {
  let last = performance.eventLoopUtilization()
  let isBusy = false
  return () => {
    const { idle, active } = performance.eventLoopUtilization(last)
    if (idle + active >= shortestSampleMs) {
      last = performance.eventLoopUtilization()
      isBusy = active > idle
    }
    return isBusy
  }
}
