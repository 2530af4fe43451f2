import { expect, it } from 'vitest'
import { failure } from '../../src/plans/words'
import './page'

it('points to the other sites when a step finds nobody here', () => {
  expect(failure('nobody_named')).toMatch(/本站没有.*其他站点/)
})
