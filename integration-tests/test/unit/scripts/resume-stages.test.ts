import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { git } from '../../../../scripts/release/git.ts'
import { resumeStages } from '../../../../scripts/stages/resume-stages.ts'
import type { Stage } from '../../../../scripts/stages/stage.ts'
import { commitAll } from '../../../support/packaging/snapshot-repository.ts'

let root: string

function edit(file: string): void {
  mkdirSync(dirname(join(root, file)), { recursive: true })
  appendFileSync(join(root, file), 'more\n')
}

/** Says that it runs, and then runs the shell commands that `during` has left for it. */
function stage(name: string, ...tests: readonly string[]): Stage {
  const script = `echo "ran $0"; cd "${root}"; [ ! -e "node_modules/$0" ] || . "node_modules/$0"`
  return { name, command: 'sh', args: ['-c', script, name, ...tests] }
}

function during(name: string, commands: string): void {
  writeFileSync(join(root, 'node_modules', name), commands)
}

const all = ['build', 'check', 'area:docs', 'area:model']

async function run(docs = ['docs.test.ts']): Promise<{ ran: string[]; faults: readonly string[] }> {
  let output = ''
  const stages = [
    stage('build'),
    stage('check'),
    stage('area:docs', ...docs),
    stage('area:model', 'model.test.ts'),
  ]
  const faults = await resumeStages(root, stages, (text) => (output += text))
  return { ran: output.match(/(?<=^ran ).*/gm) ?? [], faults }
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'litebus-resume-'))
  git(root, 'init', '--quiet')
  writeFileSync(join(root, '.gitignore'), 'node_modules\ndist\n')
  mkdirSync(join(root, 'node_modules'))
  for (const file of ['source.ts', 'page.md', 'docs.test.ts', 'model.test.ts']) edit(file)
  await commitAll(root, 'Start')
})
afterEach(() => {
  rmSync(root, { recursive: true })
})

test('stops at the first failed stage, and resumes there after the build', async () => {
  during('area:docs', 'exit 1')
  const faults = [expect.stringMatching(/area:docs .*failed.*same command/)]
  expect(await run()).toEqual({ ran: ['build', 'check', 'area:docs'], faults })
  expect(await run()).toEqual({ ran: ['build', 'area:docs'], faults })
  during('area:docs', '')
  expect(await run()).toEqual({ ran: ['build', 'area:docs', 'area:model'], faults: [] })
  expect(await run()).toEqual({ ran: ['build'], faults: [] })
})

test.each([
  ['source.ts', all],
  ['untracked.ts', all],
  ['page.md', ['build', 'check', 'area:docs']],
  ['model.test.ts', ['build', 'check', 'area:model']],
  ['dist/ignored.js', ['build']],
])('after a change to %s, repeats %j, and nothing more once it is committed', async (file, ran) => {
  edit('uncommitted.ts')
  await run()
  edit(file)
  expect(await run()).toEqual({ ran, faults: [] })
  await commitAll(root, 'Mend')
  expect(await run()).toEqual({ ran: ['build'], faults: [] })
})

test('repeats the stages that covered a deleted file', async () => {
  await run()
  rmSync(join(root, 'page.md'))
  expect((await run()).ran).toEqual(['build', 'check', 'area:docs'])
})

test('repeats a stage whose command has changed', async () => {
  await run()
  expect((await run(['docs.test.ts', '--ci'])).ran).toEqual(['build', 'area:docs'])
})

test('repeats all stages with another configuration of the tests', async () => {
  await run()
  const environment = jest.replaceProperty(process, 'env', { ...process.env, LITEBUS_TEST_OTHER: '1' })
  expect((await run()).ran).toEqual(all)
  environment.restore()
})

test('does not count a stage during which a file that it covers changed', async () => {
  during('area:docs', 'echo more >> source.ts')
  expect(await run()).toEqual({
    ran: ['build', 'check', 'area:docs'],
    faults: [expect.stringContaining('found source.ts')],
  })
  during('area:docs', '')
  git(root, 'checkout', '--quiet', '.')
  expect((await run()).ran).toEqual(['build', 'area:docs', 'area:model'])
})

test('does not succeed if a file of an earlier stage changed during the last one', async () => {
  during('area:model', 'echo more >> page.md')
  expect((await run()).faults).toEqual([expect.stringContaining('found page.md')])
  expect(await run()).toEqual({ ran: ['build', 'check', 'area:docs'], faults: [] })
})
