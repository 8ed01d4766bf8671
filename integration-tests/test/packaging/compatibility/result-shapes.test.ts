import { spawnSync } from 'node:child_process'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { strictOptions } from '../../../support/packaging/check-types.ts'
import { resultShapesProgram } from '../../../support/packaging/result-shapes.ts'
import { root } from '../../../support/readmes/pages.ts'

const require = createRequire(import.meta.url)
const lines = resultShapesProgram.split('\n')
let folder: string

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'litebus-shapes-'))
  await symlink(join(root, 'integration-tests/node_modules'), join(folder, 'node_modules'), 'dir')
  await writeFile(join(folder, 'shapes.mts'), resultShapesProgram)
  const compilerOptions = {
    ...strictOptions,
    skipLibCheck: true,
    typeRoots: [join(root, 'node_modules/@types')],
  }
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['shapes.mts'] }))
})

afterAll(() => rm(folder, { recursive: true, force: true }))

test.each(['typescript-5.9', 'typescript', 'typescript-7'])(
  '%s accepts each correct result without an annotation, and refuses each wrong one',
  (compiler) => {
    const program = join(dirname(require.resolve(`${compiler}/package.json`)), 'bin/tsc')
    const { status, stdout } = spawnSync(process.execPath, [program], { cwd: folder, encoding: 'utf8' })
    const errors = stdout.replaceAll(/^shapes\.mts\((\d+),\d+\)/gm, (_, line: string) =>
      lines.slice(Number(line) - 1, Number(line) + 1).join('\n'),
    )
    expect({ status, errors }).toEqual({ status: 0, errors: '' })
  },
  300_000,
)
