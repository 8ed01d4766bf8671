import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { sharedFolder } from '../../../support/services/run-folder.ts'

const writing = (file: string) => (folder: string) => writeFile(join(folder, file), '')

test('callers that race get the same folder, and later ones do not fill it', async () => {
  const [one, other] = await Promise.all(['a', 'b'].map((file) => sharedFolder('raced', writing(file))))
  const later = await sharedFolder('raced', () => Promise.reject(new Error('filled again')))
  expect([one, other]).toEqual([later, later])
  expect(await readdir(later)).toHaveLength(1)
})

test('a folder that was filled in part is not shared', async () => {
  const failed = sharedFolder('retried', async (folder) => {
    await writing('part')(folder)
    throw new Error('disk full')
  })
  await expect(failed).rejects.toThrow('disk full')
  expect(await readdir(await sharedFolder('retried', writing('whole')))).toEqual(['whole'])
})
