import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it } from '@jest/globals'

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')

it.each([
  ['transport-sqs', 'loadSqs', '@aws-sdk/client-sqs'],
  ['transport-azure-service-bus', 'loadServiceBus', '@azure/service-bus'],
])('an install from git loads %s, and asks only for its SDK', (transport, load, sdk) => {
  using scope = new DisposableStack()
  const root = mkdtempSync(join(tmpdir(), 'litebus-git-'))
  scope.defer(() => {
    rmSync(root, { recursive: true })
  })
  const write = (path: string, text = ''): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text)
  }
  const node = (file: string): string =>
    execFileSync(process.execPath, [file], { cwd: root, env: {}, encoding: 'utf8' }).trim()

  // The real script and loader; compilers, transport and SDK are stubs.
  for (const path of ['package.json', 'scripts/git-install.js']) write(path, read(path))
  for (const path of ['node_modules/typescript/bin/tsc', 'scripts/bundle.js']) write(path)
  for (const name of ['cli', transport]) {
    write(`packages/${name}/package.json`, read(`packages/${name}/package.json`))
    write(`packages/${name}/dist/cjs/index.js`)
  }
  for (const name of ['main', 'on-demand', 'usage-error']) {
    const code = stripTypeScriptTypes(read(`packages/cli/src/${name}.ts`))
    write(`packages/cli/dist/${name}.js`, code.replaceAll(".ts'", ".js'"))
  }
  write(`packages/${transport}/dist/index.js`, `import '${sdk}'`)
  write(
    'load.js',
    `import { ${load} } from './dist/esm/packages/cli/on-demand.js'
    console.log(await ${load}().then(() => 'loaded', (error) => error.message))`,
  )
  node('scripts/git-install.js')

  const withoutSdk = node('load.js')
  write(`node_modules/${sdk}/index.js`)
  expect(node('load.js')).toBe('loaded')
  expect(withoutSdk).toContain(`npm install ${sdk}`)
})
