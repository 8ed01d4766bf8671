import { expect, it } from '@jest/globals'
import { kindOf, kindOfScript, levelIn, savepointIn } from '../src/transaction/statement-kind.ts'

it.each([
  'SET autocommit = 1',
  'set @@autocommit:=1',
  'set @@session.autocommit = 1',
  'set @@`autocommit` = 1',
  'set local `autocommit` = 1',
  "set @text = 'it''s', session autocommit = 1",
  `set @text = '${'x'.repeat(1000)}', autocommit = 1`,
  'set /* why */ autocommit = 1',
  'set /*!50000 autocommit = 1 */',
  "set password for app = 'secret'",
  "set @a = 1, password = password('secret')",
  'set password to random',
  '--\ntruncate table orders',
])('takes %j for a statement that may commit', (sql) => {
  expect(kindOf(sql)).toBe('other')
})

it.each([
  "set @text = 'password changed'",
  'set @text = "x, autocommit = 1"',
  "set @text = 'it\\'s, autocommit = 1'",
  'set @password = (select password from users), @before = @@autocommit',
  "set @hash = (select concat_ws(':', name, password) from users)",
  'set @a = 1 /* , autocommit = 1 */ -- , autocommit = 1',
  'set @`x, autocommit = 1` = 1',
])('takes %j for a harmless statement', (sql) => {
  expect(kindOf(sql)).toBe('harmless')
})

it.each([
  ["select 'a; b', `c; d` # ; e", true, 'plain'],
  ['select 1; -- the end', true, 'plain'],
  ["select 'a'; commit", true, 'opaque'],
  ['select 1 /*! ; commit */', true, 'opaque'],
  ['select 1--1; commit', true, 'opaque'],
  ['show warnings; commit', true, 'opaque'],
  ["select '\\'; commit -- '", true, 'plain'],
  ["select '\\'; commit -- '", false, 'opaque'],
])('finds the further statements in %j, where backslashes escape: %s', (sql, hasEscapes, kind) => {
  expect(kindOfScript(sql, hasEscapes)).toBe(kind)
})

it('does not take a query that goes on after ROW_COUNT() for inert', () => {
  expect(kindOf('SELECT ROW_COUNT() AS `n`;')).toBe('inert')
  expect(kindOf(`select row_count() ${' '.repeat(200)}, book_seat()`)).toBe('plain')
})

it('reads the level of the next transaction, but not that of the session', () => {
  expect(levelIn('set transaction read write, isolation level read  committed;')).toBe('READ COMMITTED')
  expect(levelIn('SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE')).toBeUndefined()
  expect(levelIn("set @text = 'set transaction isolation level serializable'")).toBeUndefined()
})

it('finds the same savepoint in each spelling', () => {
  const spellings = ['SAVEPOINT `Trx1`;', 'rollback to trx1', 'ROLLBACK WORK TO SAVEPOINT "trx1" /* tag */']
  expect(spellings.map(savepointIn)).toEqual(['trx1', 'trx1', 'trx1'])
})
