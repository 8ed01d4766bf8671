import { readFileSync } from 'node:fs'
import { inspect } from 'node:util'
import { expect, it } from '@jest/globals'
import { cipherOf } from '../src/encryption/cipher.ts'

const page = readFileSync(new URL('../../../docs/reference/rules/encryption.md', import.meta.url), 'utf8')
const vector = /^litebus-enc1~\S+~k1~\S+$/mu.exec(page)?.[0] ?? ''
const keys = { k1: Buffer.alloc(32, 1).toString('base64'), identity: Buffer.alloc(32, 2) }
const cipher = cipherOf({ keys, currentKey: 'k1', identityKey: 'identity' })
const message = {
  id: '00000000-0000-4000-8000-000000000001',
  contractName: 'order.placed',
  contractVersion: 1,
  body: Buffer.from('{"id":42}'),
}
const decrypt = async (text: string, change = {}) =>
  (await cipher.decryptMessage({ ...message, ...change, body: Buffer.from(text) }))?.body
const encrypt = async (body = message.body) =>
  Buffer.from((await cipher.encryptMessage({ ...message, body }, 'full')).body).toString()

it('reads the documented vector, and writes its header with a new nonce each time', async () => {
  expect(await decrypt(vector)).toEqual(message.body)
  expect((await encrypt()).split('~', 4)).toEqual(vector.split('~', 4))
  expect(await encrypt()).not.toBe(await encrypt())
})

it.each(['', '00ff0a7e'])('keeps the bytes "%s"', async (hex) => {
  expect(await decrypt(await encrypt(Buffer.from(hex, 'hex')))).toEqual(Buffer.from(hex, 'hex'))
})

it('notices any change to digest, key check or data, any truncation, and another purpose', async () => {
  const keyAt = vector.indexOf('~k1~')
  for (let at = vector.indexOf('~') + 1; at < vector.length; at += 1) {
    await expect(decrypt(vector.slice(0, at))).rejects.toThrow('altered')
    const changed = vector.slice(0, at) + (vector[at] === 'A' ? 'w' : 'A') + vector.slice(at + 1)
    await expect(decrypt(changed)).rejects.toThrow(
      at > keyAt && at <= keyAt + 3 ? 'encryption key' : 'altered',
    )
  }
  for (const change of [{ contractName: 'order.paid' }, { contractVersion: 2 }])
    await expect(decrypt(vector, change)).rejects.toThrow('altered')
  await expect(cipher.decryptText('error', vector)).rejects.toThrow('altered')
})

it('prints no key', () => {
  expect(inspect([cipher, cipher.keyFor('')], { depth: null })).toBe(
    "[ Cipher { keys: {} }, DataKey { id: 'k1' } ]",
  )
})
