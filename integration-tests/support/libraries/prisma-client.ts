import type { PrismaTransaction } from '@litebus/storage-postgres/prisma'
import type { PrismaPg } from '@prisma/adapter-pg'
import { getPrismaClient, type GetPrismaClientConfig } from '@prisma/client/runtime/client'

/** What `prisma generate` writes for a schema without models, so that no engine has to be downloaded. */
export const prismaConfig = (provider: 'postgresql' | 'mysql'): GetPrismaClientConfig => ({
  previewFeatures: [],
  clientVersion: '7.10.1',
  engineVersion: 'none',
  activeProvider: provider,
  inlineSchema: `datasource db {\n  provider = "${provider}"\n}\n`,
  runtimeDataModel: { models: {}, enums: {}, types: {} },
  parameterizationSchema: { strings: [], graph: 'AAAA' },
  compilerWasm: {
    getRuntime: () => load(`${provider}.mjs`),
    async getQueryCompilerWasmModule() {
      const { wasm } = await load<{ readonly wasm: string }>(`${provider}.wasm-base64.mjs`)
      return new WebAssembly.Module(Buffer.from(wasm, 'base64'))
    },
    importName: './query_compiler_fast_bg.js',
  },
})

/** These modules have no types, and Node's have no WebAssembly. */
const load = <T>(ending: string): Promise<T> =>
  import(`@prisma/client/runtime/query_compiler_fast_bg.${ending}`) as Promise<T>
const { WebAssembly } = globalThis as unknown as {
  readonly WebAssembly: { readonly Module: new (bytes: Buffer) => object }
}

/** A client, as far as tests use it. */
export interface Client extends Omit<PrismaTransaction, '$connect' | '$disconnect'> {
  $transaction<T>(
    work: (transaction: PrismaTransaction & Pick<Client, '$executeRaw'>) => Promise<T>,
    options?: { readonly maxWait: number; readonly timeout: number },
  ): Promise<T>
  $executeRaw(query: TemplateStringsArray, ...values: unknown[]): PromiseLike<number>
  $disconnect(): Promise<void>
}

/** What users import from the folder that `prisma generate` writes. */
export const PrismaClient: new (options: { readonly adapter: PrismaPg }) => Client = getPrismaClient(
  prismaConfig('postgresql'),
)
