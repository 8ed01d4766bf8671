import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../services/run-command.ts'
import { linkModules } from './link-modules.ts'
import type { Example } from './read-examples.ts'
import { onSources } from '../processes/on-sources.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const require = createRequire(import.meta.url)

/** TypeScript 7 is several times quicker. The tarball tests cover older compilers. */
const compiler = [join(dirname(require.resolve('typescript-7/package.json')), 'bin/tsc'), '--singleThreaded']

/** A project of its own that sees the packages as users do, and their sources instead of a build. */
export interface ExampleProject extends AsyncDisposable {
  /** Holds `src` and `node_modules`. */
  readonly folder: string
  /** Type-checks everything that was added, as strictly as the tests. */
  check(): Promise<void>
  /** Runs one program and returns what it printed. */
  run(name: string, env?: NodeJS.ProcessEnv, timeoutMs?: number): Promise<string>
  /** Adds a program. */
  add(example: Pick<Example, 'name' | 'code'>): Promise<void>
}

/** Prepares an empty project in a temporary folder, on the packages of this repository or of a release checkout. */
export async function createExampleProject(workspace: string = root): Promise<ExampleProject> {
  const folder = await mkdtemp(join(tmpdir(), 'litebus-readmes-'))
  await linkModules(folder, workspace)
  await mkdir(join(folder, 'src'))
  await writeFile(join(folder, 'package.json'), '{ "type": "module" }')
  await writeFile(
    join(folder, 'tsconfig.json'),
    JSON.stringify({
      extends: join(root, 'tsconfig.test.json'),
      // README examples declare results without using them, and their handlers return one only to refuse a message.
      compilerOptions: {
        typeRoots: [join(root, 'node_modules/@types')],
        noUnusedLocals: false,
        noImplicitReturns: false,
      },
      include: ['src'],
    }),
  )
  return {
    folder,
    async add({ name, code }) {
      const file = join(folder, 'src', `${name}.ts`)
      await mkdir(dirname(file), { recursive: true })
      await writeFile(file, code)
    },
    async check() {
      await runCommand(process.execPath, [...compiler, '--pretty', '-p', folder], {
        cwd: folder,
        timeoutMs: 300_000,
      })
    },
    run: (name, env = {}, timeoutMs = 60_000) =>
      runCommand(process.execPath, [...onSources, join(folder, 'src', `${name}.ts`)], {
        cwd: folder,
        env: { ...process.env, NODE_OPTIONS: '--disable-warning=ExperimentalWarning', ...env },
        timeoutMs,
      }),
    async [Symbol.asyncDispose]() {
      await rm(folder, { recursive: true, force: true })
    },
  }
}
