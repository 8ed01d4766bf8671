/* The hidden properties through which the functions in this folder reach a bus, also from another version of the package. */

/** On a bus: its `jobOf`. */
export const jobKey: unique symbol = Symbol.for('litebus.job')

/** On the context of a job's handler: a function that takes the progress as JSON text. */
export const progressKey: unique symbol = Symbol.for('litebus.progress')

/** On a test bus: the errors of its handlers. */
export const errorsKey: unique symbol = Symbol.for('litebus.handlerErrors')

/** In the options of `schedule`: the timer recurs. A symbol passes through wrappers of `schedule`. */
export const recurs: unique symbol = Symbol.for('litebus.recurs')
