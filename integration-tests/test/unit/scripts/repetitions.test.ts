import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, realpathSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'

const repository = fileURLToPath(new URL('../../../..', import.meta.url))
const cases = Array.from({ length: 20 }, (_, index) => `case ${String(index)}`)
const file = `
  litebusRun.declare({ SQS: 1, 'SQS FIFO': 1, Kafka: 1 })
  describe.each(['memory', 'SQS', 'SQS FIFO', 'Kafka'])('%s:', (broker) => {
    it.each(${JSON.stringify(cases)})('%s', () => {})
    if (broker === 'Kafka') it('has partitions', () => {})
    it.each([1, 2])('has a twin', () => {})
  })`

function titlesRunIn(suite: string): string[] {
  using folder = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'litebus-repetitions-'))
  writeFileSync(join(folder.path, 'brokers.test.js'), file)
  const testEnvironment = join(repository, 'scripts/jest/environment.js')
  const config = JSON.stringify({
    rootDir: folder.path,
    cacheDirectory: folder.path,
    transform: {},
    testEnvironment,
  })
  const jest = join(repository, 'node_modules/jest/bin/jest.js')
  const { stdout } = spawnSync(process.execPath, [jest, '--json', `--config=${config}`], {
    encoding: 'utf8',
    env: { ...process.env, LITEBUS_SUITE: suite, LITEBUS_LONG: '' },
  })
  const { testResults } = JSON.parse(stdout) as {
    testResults: { assertionResults: { fullName: string }[] }[]
  }
  return testResults.flatMap(({ assertionResults }) => assertionResults.map(({ fullName }) => fullName))
}

test('a case runs in memory and on one broker, each broker is used, and a case of one broker stays', () => {
  const titles = titlesRunIn('')
  const brokersOf = (title: string) =>
    titles.filter((one) => one.endsWith(`: ${title}`)).map((one) => one.split(':')[0])
  for (const title of cases) expect(brokersOf(title)).toEqual(['memory', expect.any(String)])
  expect(new Set(cases.flatMap(brokersOf))).toEqual(new Set(['memory', 'SQS', 'SQS FIFO', 'Kafka']))
  expect(brokersOf('has partitions')).toEqual(['Kafka'])
  expect(brokersOf('has a twin')).toHaveLength(4)
})

test('the full suite runs every case on every broker', () => {
  expect(titlesRunIn('full')).toHaveLength(4 * 22 + 1)
})
