import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { describe, expect, test } from '@jest/globals'

const command = fileURLToPath(new URL('../../../../scripts/release/publish.ts', import.meta.url))
const manifest = { name: '@litebus/core', version: '1.0.0' }

/** A repository of one package, whose programs build and publish nothing. */
const files = {
  'packages/core/package.json': JSON.stringify(manifest),
  'scripts/commonjs.js': '',
  'bin/tsc': '#!/bin/sh\n',
  'bin/changeset': '#!/bin/sh\necho "$* npm=$npm_config_provenance pnpm=$pnpm_config_provenance"\n',
}

async function publishWith(env: Readonly<Record<string, string>>) {
  const root = await mkdtemp(join(tmpdir(), 'litebus-provenance-'))
  try {
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(root, name)), { recursive: true })
      await writeFile(join(root, name), text, { mode: 0o755 })
    }
    const options = { cwd: root, env: { ...env, PATH: join(root, 'bin') } }
    const { stdout, stderr } = await promisify(execFile)(process.execPath, [command], options)
    const published: unknown = JSON.parse(await readFile(join(root, 'packages/core/package.json'), 'utf8'))
    return { asked: stdout.trim(), said: stderr, published }
  } finally {
    await rm(root, { recursive: true })
  }
}

const workflow = { GITHUB_SERVER_URL: 'https://github.test', GITHUB_REPOSITORY: 'acme/litebus' }
/** What GitHub sets for the permission `id-token: write`. */
const permission = { ACTIONS_ID_TOKEN_REQUEST_URL: 'https://token.test' }

describe('the publish command', () => {
  test('asks for provenance in a workflow that may identify itself, and names its repository', async () => {
    const { asked, said, published } = await publishWith({ ...workflow, ...permission })
    expect(asked).toBe('publish npm=true pnpm=true')
    expect(said).not.toContain('provenance')
    expect(published).toEqual({
      ...manifest,
      repository: {
        type: 'git',
        url: 'git+https://github.test/acme/litebus.git',
        directory: 'packages/core',
      },
    })
  })

  test.each([
    ['in a workflow without that permission', workflow],
    ['outside of a workflow', {}],
  ])('publishes without provenance %s, and says what it takes', async (_, env) => {
    const { asked, said, published } = await publishWith(env)
    expect(asked).toBe('publish npm= pnpm=')
    expect(said).toMatch(/without provenance: .*`id-token: write`/)
    expect(published).toEqual(manifest)
  })
})
