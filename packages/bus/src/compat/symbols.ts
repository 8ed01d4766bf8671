/* The hidden properties through which the functions in this folder reach a bus, also from another version of the package. */

/** On a bus: its `jobOf`. */
export const jobKey: unique symbol = Symbol.for('litebus.job')

/** In the options of `schedule`: the timer recurs. A symbol passes through wrappers of `schedule`. */
export const recurs: unique symbol = Symbol.for('litebus.recurs')
