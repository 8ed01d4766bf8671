import { globSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pages, readPage, root } from './pages.ts'

/** One block of TypeScript in a README. */
export interface Example {
  /** Name of its file: the README and the position of the block. */
  readonly name: string
  /** The code. */
  readonly code: string
  /** Whether it is marked as runnable. */
  readonly runnable: boolean
  /** What it must print, where the next block says so. */
  readonly output: string | undefined
}

const fence = /^```(\S+)[ \t]*([^\n]*)\n([\s\S]*?)^```[ \t]*$/gm

/**
 * The blocks of a README. A block of language `ts` is type-checked; with `ts runnable` it is executed as well, and a
 * block `text output` behind it is what it must print. Without that block it must print nothing. A block
 * `ts file=name.ts` can be imported by the other such blocks of its page, and is run by a test that provides its servers.
 */
export async function readExamples(file: string, label: string): Promise<readonly Example[]> {
  return examplesIn(await readFile(file, 'utf8'), label)
}

function examplesIn(text: string, label: string): readonly Example[] {
  const blocks = [...text.matchAll(fence)].map(([, language = '', info = '', code = '']) => ({
    kind: `${language} ${info}`.trim(),
    code,
  }))
  return blocks.flatMap(({ kind, code }, index) => {
    if (!/^ts\b/.test(kind)) return []
    const fileName = /^ts file=(.+)\.ts$/.exec(kind)?.[1]
    const next = blocks[index + 1]
    return {
      name: fileName !== undefined ? `${label}/${fileName}` : `${label}-${String(index + 1)}`,
      code,
      runnable: kind === 'ts runnable',
      output: next?.kind === 'text output' ? next.code : undefined,
    }
  })
}

/** The blocks of some pages of the current documentation. */
export async function examplesOf(list: readonly string[]): Promise<readonly Example[]> {
  const read = list.map((page) => readExamples(join(root, page), page.slice(0, -3).replaceAll('/', '-')))
  return (await Promise.all(read)).flat()
}

/** `examples-with-services.test.ts` and `mysql.test.ts` run these. */
const needServers = [
  'docs/guides/transactions.md',
  'examples/orms/README.md',
  'docs/guides/components.md',
  'docs/storages/mysql.md',
]

/** The runnable blocks of the current documentation that need no server. */
export async function standaloneExamples(): Promise<readonly Example[]> {
  const examples = await examplesOf(pages.filter((page) => !needServers.includes(page)))
  return examples.filter(({ runnable }) => runnable)
}

/** The blocks under `@example` in doc comments. */
export function commentExamples(): readonly Example[] {
  return globSync('packages/*/src/**/*.ts', { cwd: root }).flatMap((file) => {
    const comments = readPage(file).match(/\* @example\n[\s\S]*?\*\//g) ?? []
    return examplesIn(comments.join('\n').replaceAll(/^ +\* ?/gm, ''), file.slice(0, -3).replaceAll('/', '-'))
  })
}
