const frame = /^ {4}at .{1,500}$/u
const location = /:\d+:\d+\)?$/u

/** The first ten stack frames of an error, without its text, which may quote a payload. Never throws. */
export function stackFrames(error: unknown): { readonly stack?: string } {
  try {
    const { stack = '', message } = error as Error
    const start = stack.indexOf(message)
    // The text has changed since the stack was captured, so its end cannot be found.
    if (start < 0) return {}
    const lines = stack
      .slice(start + message.length)
      .split('\n')
      .slice(1)
    const end = lines.findIndex((line) => !frame.test(line))
    const frames = lines.slice(0, end < 0 ? undefined : end).filter((line) => location.test(line))
    return frames.length === 0
      ? {}
      : {
          stack: frames
            .slice(0, 10)
            .map((line) => line.trim())
            .join('\n'),
        }
  } catch {
    return {}
  }
}
