/*
 * Keeps what the code of an application prints out of the CLI's output. That code prints through the streams of the
 * process, as `console` and NestJS do, or directly to their file descriptors, as pino does.
 */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import process from 'node:process'

/** The control over the output of the process. */
export interface DivertedOutput extends Disposable {
  /** Drops all further output, also that to standard error. */
  discard(): void
  /** Runs `print`, whose output is not diverted. */
  bypass(print: () => void): void
}

type Write = (...given: unknown[]) => unknown

/** Sends standard output to standard error, until `discard` is called, or the result is disposed of. */
export function divertOutput(): DivertedOutput {
  let mode: 'divert' | 'discard' | 'pass' = 'divert'
  const undos: (() => void)[] = []
  /** A logger may keep the replacement, so that has to work after the disposal too. */
  const replace = (owner: object, name: string, wrap: (real: Write) => Write): void => {
    const real = Reflect.get(owner, name) as Write
    const diverted = wrap(real.bind(owner))
    const replacement: Write = (...given) => (mode === 'pass' ? real.apply(owner, given) : diverted(...given))
    // `util.promisify` reads a hidden property of `fs.write`.
    Reflect.set(owner, name, Object.defineProperties(replacement, Object.getOwnPropertyDescriptors(real)))
    undos.push(() => Reflect.set(owner, name, real))
  }
  const writeError = process.stderr.write.bind(process.stderr) as Write
  for (const stream of [process.stdout, process.stderr])
    replace(stream, 'write', () => (...given) => {
      // The result is always true, because standard output would never emit `drain` for standard error.
      if (mode === 'divert') writeError(...given)
      else acknowledge(given)
      return true
    })
  for (const name of ['write', 'writeSync'])
    replace(fs, name, (real) => (descriptor, ...rest) => {
      if (descriptor !== 1 && descriptor !== 2) return real(descriptor, ...rest)
      if (mode === 'divert') return real(2, ...rest)
      const bytes = Buffer.byteLength(rest[0] as string | Uint8Array)
      acknowledge(rest, bytes, rest[0])
      return bytes
    })
  syncBuiltinESMExports()
  return {
    discard() {
      mode = 'discard'
    },
    bypass(print) {
      const former = mode
      mode = 'pass'
      try {
        print()
      } finally {
        mode = former
      }
    },
    [Symbol.dispose]() {
      mode = 'pass'
      for (const undo of undos) undo()
      syncBuiltinESMExports()
    },
  }
}

/** Calls the callback among the arguments of a dropped write, if there is one. */
function acknowledge(given: readonly unknown[], ...results: unknown[]): void {
  const callback = given.at(-1)
  if (typeof callback === 'function') process.nextTick(callback, null, ...results)
}
