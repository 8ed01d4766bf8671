/* Yielding to the event loop is not a wait for time, so the fake timers of a test runner must not hold it up. */
import { nextTick } from 'node:process'
import { setImmediate } from 'node:timers'

/** The real `setImmediate`. */
export const onNextTurn: (callback: () => void) => void = setImmediate

/** The real `process.nextTick`. Jest can replace that before any module loads; its fakes have a `clock`. */
export const onNextTick: (callback: () => void) => void = 'clock' in nextTick ? onNextTurn : nextTick
