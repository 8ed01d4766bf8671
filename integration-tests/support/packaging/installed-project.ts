import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { findProgram } from '../services/find-program.ts'
import { runCommand } from '../services/run-command.ts'
import { strictOptions } from './check-types.ts'
import {
  expectedOutput,
  messageProgram,
  type InstalledPlace,
  type MessageProgram,
} from './message-program.ts'

/** A project that has packages as its users have them. */
export interface InstalledProject {
  readonly folder: string
  /** Installs more, or other versions. */
  readonly install: (...packages: readonly string[]) => Promise<void>
  /** Adds a program of TypeScript. */
  readonly add: (name: string, code: string) => Promise<void>
  /** Runs it to its end, and returns what it printed. */
  readonly run: (name: string, env: Readonly<Record<string, string>>) => Promise<string>
}

/* No program of the workspace, and nothing that pnpm tells its scripts. */
export const userEnvironment: NodeJS.ProcessEnv = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(?:p?npm_|NODE_OPTIONS)/i.test(name)),
  ),
  PATH: [dirname(process.execPath), dirname(findProgram('npm') ?? ''), '/usr/bin', '/bin'].join(':'),
}

/**
 * Makes an empty project in a folder, and installs packages as `npm install` takes them. `settings` are its `.npmrc`.
 */
export async function createInstalledProject(
  folder: string,
  packages: readonly string[],
  settings = 'prefer-offline=true\n',
): Promise<InstalledProject> {
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, 'package.json'), '{ "private": true, "type": "module" }')
  await writeFile(join(folder, '.npmrc'), settings)
  const install: InstalledProject['install'] = async (...more) => {
    await runCommand('npm', ['install', '--no-audit', '--no-fund', ...more], {
      cwd: folder,
      env: userEnvironment,
      // An install from git builds all packages, beside other tests.
      timeoutMs: 900_000,
    })
  }
  await install(...packages)
  return {
    folder,
    install,
    add: (name, code) => writeFile(join(folder, `${name}.ts`), code),
    run: (name, env) =>
      runCommand(process.execPath, [`${name}.ts`], { cwd: folder, env: { ...userEnvironment, ...env } }),
  }
}

export interface MessageRun extends MessageProgram {
  /** The Node that runs it. @defaultValue the one of this process */
  readonly node?: string
  /** The `tsc` that checks the program strictly and compiles it. @defaultValue none: it is written in JavaScript */
  readonly compiler?: string
  readonly databaseUrl?: string
  readonly places: readonly InstalledPlace[]
}

/** Compiles the program to a file, whose extension says which kind of module the imports become. */
async function compile(file: string, compiler: string, program: MessageProgram): Promise<void> {
  const source = file.replace(/js$/, 'ts')
  const settings = join(dirname(file), 'tsconfig.json')
  const compilerOptions = { ...strictOptions, noEmit: false, verbatimModuleSyntax: program.format === 'esm' }
  await rm(file, { force: true })
  await writeFile(source, messageProgram({ ...program, format: 'esm' }))
  await writeFile(settings, JSON.stringify({ compilerOptions, files: [source] }))
  await runCommand(process.execPath, [compiler, '-p', settings], { timeoutMs: 100_000 })
}

/**
 * Sends a message through each transport of a project.
 *
 * @throws Error when one did not arrive.
 */
export async function sendThrough(folder: string, run: MessageRun): Promise<void> {
  const file = join(folder, run.format === 'esm' ? 'message.mjs' : 'message.cjs')
  if (run.compiler === undefined) await writeFile(file, messageProgram(run).replace(': unknown', ''))
  else await compile(file, run.compiler, run)
  const printed = await runCommand(run.node ?? process.execPath, [file], {
    cwd: folder,
    env: {
      ...userEnvironment,
      DATABASE_URL: run.databaseUrl ?? '',
      PLACES: JSON.stringify(run.places),
    },
  })
  const found = printed.split('\n').filter((line) => line.startsWith('{'))
  const expected = expectedOutput(run.places)
  if (found.sort().join() !== expected.join())
    throw new Error(`expected ${expected.join()} to be handled, found:\n${printed}`)
}
