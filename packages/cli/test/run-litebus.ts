import { run, type Terminal } from '../src/index.ts'

export interface Ran {
  readonly code: number
  readonly out: string
  readonly err: string
}

/** Runs a command as a pipe does, or as a person who answers `typed`. */
export async function litebus(
  args: readonly string[],
  { typed, env = {} }: { readonly typed?: string; readonly env?: Terminal['env'] } = {},
): Promise<Ran> {
  const [out, err]: [string[], string[]] = [[], []]
  const code = await run(args, {
    out: (text) => out.push(text),
    err: (text) => err.push(text),
    isInteractive: typed !== undefined,
    ask: (question) => {
      err.push(question)
      return Promise.resolve(typed)
    },
    env,
  })
  return { code, out: out.join('\n'), err: err.join('\n') }
}
