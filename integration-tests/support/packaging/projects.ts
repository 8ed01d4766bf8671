import { mkdir, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { runCommand } from '../services/run-command.ts'

const require = createRequire(import.meta.url)
const compiler = join(dirname(require.resolve('typescript/package.json')), 'bin/tsc')
const jest = join(dirname(require.resolve('jest/package.json')), 'bin/jest.js')
const bundler = join(dirname(require.resolve('esbuild/package.json')), 'bin/esbuild')
/* SDKs in CommonJS need this in a bundle of ES modules: it is the line that users of esbuild pass on to each other. */
const banner =
  "--banner:js=import { createRequire } from 'module'; const require = createRequire(import.meta.url);"
/* What `nest new` of version 11 writes, but for `baseUrl`, which TypeScript 6 refuses. */
const nestOptions = {
  module: 'nodenext',
  moduleResolution: 'nodenext',
  resolvePackageJsonExports: true,
  esModuleInterop: true,
  isolatedModules: true,
  declaration: true,
  removeComments: true,
  emitDecoratorMetadata: true,
  experimentalDecorators: true,
  allowSyntheticDefaultImports: true,
  target: 'ES2023',
  sourceMap: true,
  outDir: './dist',
  rootDir: './src',
  types: ['node'],
  incremental: true,
  skipLibCheck: true,
  strictNullChecks: true,
  forceConsistentCasingInFileNames: true,
  noImplicitAny: false,
  strictBindCallApply: false,
  noFallthroughCasesInSwitch: false,
}

/** A program, and a test of it that uses the global functions of Jest. */
export interface TestedProgram {
  readonly program: string
  readonly test: string
}

/**
 * Compiles a program as a project of the Nest CLI does, and runs its test with ts-jest. The folder has to lie in a
 * project that has the packages.
 *
 * @throws Error with what the compiler or Jest says.
 */
export async function testInNestProject(folder: string, { program, test }: TestedProgram): Promise<void> {
  await mkdir(join(folder, 'src'), { recursive: true })
  const settings = {
    moduleFileExtensions: ['js', 'json', 'ts'],
    rootDir: 'src',
    testRegex: '.*\\.spec\\.ts$',
    transform: { '^.+\\.(t|j)s$': require.resolve('ts-jest') },
    testEnvironment: 'node',
  }
  await writeFile(join(folder, 'package.json'), JSON.stringify({ private: true, jest: settings }))
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: nestOptions }))
  await writeFile(join(folder, 'src/program.ts'), program)
  await run(folder, [compiler])
  await writeFile(join(folder, 'src/program.spec.ts'), test)
  await run(folder, [jest])
}

/** Puts a program and all it needs into one file, as services are often deployed, runs it and returns what it prints. */
export async function runBundled(folder: string, program: string, format: 'esm' | 'cjs'): Promise<string> {
  const outfile = join(folder, format === 'esm' ? 'bundle.mjs' : 'bundle.cjs')
  await writeFile(join(folder, 'bundled.ts'), program)
  const args = [
    'bundled.ts',
    '--bundle',
    '--platform=node',
    '--log-level=error',
    `--format=${format}`,
    `--outfile=${outfile}`,
  ]
  await run(folder, [bundler, ...args, ...(format === 'esm' ? [banner] : [])])
  return run(folder, [outfile])
}

function run(folder: string, args: readonly string[]): Promise<string> {
  return runCommand(process.execPath, args, {
    cwd: folder,
    env: { PATH: process.env.PATH },
    timeoutMs: 60_000,
  })
}
