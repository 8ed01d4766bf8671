import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createPool, type PoolConnection, type ResultSetHeader } from 'mysql2/promise'
import { endByHand, library } from './tested-library.ts'

export const mysql2 = library<PoolConnection>(
  { name: 'mysql2', entry: 'mysql2Storage', savepoints: 'byHand' },
  (url, size) => {
    const pool = createPool({ uri: url, connectionLimit: size })
    return {
      storage: (storage) => mysql2Storage(storage, pool),
      plain: pool,
      async transaction(work) {
        const connection = await pool.getConnection()
        try {
          await connection.beginTransaction()
          await endByHand(connection, work, {
            commit: () => connection.commit(),
            rollback: () => connection.rollback(),
          })
        } finally {
          connection.release()
        }
      },
      async nested(connection, work) {
        await connection.query('savepoint own')
        await endByHand(connection, work, {
          commit: () => connection.query('release savepoint own'),
          rollback: () => connection.query('rollback to savepoint own'),
        })
      },
      async insert(connection, name) {
        const [result] = await connection.execute<ResultSetHeader>('insert into orders (name) values (?)', [
          name,
        ])
        return result.insertId
      },
      run: async (connection, sql) => connection.query(sql),
      close: () => pool.end(),
    }
  },
)
