<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { folded, fullNumber, inBook, undialled } from '../record/find'
import { fieldsOf, saveContact } from '../people/edit'
import { usePeople } from '../people/store'
import { readRadios } from '../radios/number'
import { mayTake } from '../radios/owners'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { plain } from '../input/text'
import { ask } from '../ui/ask'
import { attempt, explain } from '../ui/fault'
import EmptyPanel from '../ui/EmptyPanel.vue'
import Icon from '../ui/Icon.vue'
import LongList from '../ui/LongList.vue'
import { toast } from '../ui/toast'
import { del, get, put } from '../wire/http'
import ShadowNote from '../calls/ShadowNote.vue' // warns if an emergency number hides an object's number
import PhoneState from '../telephones/PhoneState.vue'
import StrangePhones from '../telephones/StrangePhones.vue' // lists failed registrations of unknown telephones
import { askToDelete } from './dependants'
import type { Kind, Row } from './kinds'
import { dialled } from './kinds' // gives the number under which an object is called
import ObjectForm from './ObjectForm.vue'
import type { Credential } from './sheets'
import InviteDialog from '../phone/invite/InviteDialog.vue'

/** The table of all objects of one kind (see kinds.ts), with the form that edits them. */
const props = defineProps<{ kind: Kind }>()
const emit = defineEmits<{ credentials: [Credential[]] }>()
const { t, te } = useI18n()
const record = useRecord()
const people = usePeople()
if (props.kind.id === 'units') void attempt(people.load)
const session = useSession()
const editing = ref<Row>()
const isNew = ref(false)
/** The number of the address-book entry that the new unit replaces, or 0. */
const replacedEntry = ref(0)
const searchText = ref('')
/** The user whose phones are invited. */
const inviting = ref('')
const table = computed(() => record[props.kind.id] as unknown as Map<string | number, Row>)
/** Other sites' units can't be edited here. */
const objects = computed((): Row[] => (props.kind.id === 'units' ? record.ownUnits : [...table.value.values()]))
/** The searchable text of each row: everything that the row shows, normalised by `folded`. */
const texts = computed(() => objects.value.filter((r) => !('into' in r)).map(withContact)
  .sort((a, b) => String(keyOf(a)).localeCompare(String(keyOf(b)), 'zh', { numeric: true }))
  .map((row) => ({ row, text: folded([...props.kind.columns.map((c) => cellText(row, c)), ...Object.values(row)].join('|')) })))
const rows = computed(() => {
  const words = plain(searchText.value).toLowerCase().split(/[ ()]+/)
  return texts.value.filter((r) => words.every((w) => r.text.includes(w))).map((r) => r.row)
})
/** A unit together with its entry in the address book. */
const withContact = (r: Row): Row => (props.kind.id === 'units' ? { ...r, ...fieldsOf(people.contacts.get(r.number as number)) } : r)
const keyOf = (r: Row) => r[props.kind.key as keyof Row] as string | number
/** The text of the cell in row r and column c. */
function cellText(r: Row, c: string): string {
  const v = r[c as keyof Row]
  if (v === true) return '✓'
  if (v === undefined || v === null || v === false || v === '') return ''
  if (c === 'number' && inBook(v as number)) return t('people.in_book')
  if (c === 'roles') return (v as string[]).map((x) => t(`role.${x}`)).join('、')
  if (c === 'unit' || c === 'duty_phone' || c === 'overflow') return v ? `${record.nameOf(v as number)} ${v}` : ''
  if (c === 'talk_limit') return v ? `${v as number} s` : ''
  if (c === 'occupant') return record.personOf(v as string)
  if (c === 'phones') return (v as number[]).map((n) => record.nameOf(n)).join('、')
  if (c === 'kind' || c === 'precedence') return te(`${c}.${v}`) ? t(`${c}.${v}`) : String(v)
  return String(v)
}
/** In the users table, the column "name" is the log-in name. */
const headingKey = (column: string) => (props.kind.id === 'users' && column === 'name' ? 'user_name' : column)
const label = (column: string) => t(`field.${headingKey(column)}`)
/** A label's hint in brackets is for the form. The table has it as a tooltip. */
const heading = (column: string) => label(column).replace(/\s*[（(].*/, '')
function add() { replacedEntry.value = 0; editing.value = props.kind.fresh(); isNew.value = true }
function edit(r: Row) { editing.value = { ...r }; isNew.value = false }
/** Gives a number to a person who is only in the address book. */
function giveNumber(r: Row) {
  add()
  replacedEntry.value = r.number as number
  editing.value = { ...r, number: undefined, revision: 0 }
}

const lacksNumber = (r: Row) => props.kind.id === 'units' && !r.revoked && (inBook(dialled(r)) || undialled(dialled(r)))

/** Lets a person of the address book have a log-in and groups, without using up a dialled number. */
function giveId(r: Row) {
  return attempt(async () => {
    const { number } = await get<{ number: number }>('/numbers/free?kind=undialled')
    table.value.set(number, await put<Row>(`/units/${number}?instead=${r.number}`, { name: r.name, org: r.org }))
    table.value.delete(keyOf(r))
  })
}

/** Saves the object. A unit's form also has its address-book details, which a second request saves. */
async function save(form: Row, password: string) {
  const { mobiles = '', radios = '', duty = '', division = '', deputy, superior, ...object } = form
  const contact = { mobiles, radios, duty, division, deputy, superior }
  if (isNew.value && object.number) object.number = fullNumber(String(object.number), session.site?.number ?? 0)
  const singular = props.kind.id.slice(0, -1) // 'users' gives 'user'
  // Objects with a password travel in a wrapper, such as { user: {…}, password: '…' }.
  const wrapped = props.kind.id === 'users' || props.kind.id === 'extensions'
  const replaced = isNew.value ? replacedEntry.value : 0
  const revokes = !isNew.value && object.revoked && !editing.value?.revoked
  const question = t('admin.confirm_revoke', { what: object.name })
  if (revokes && !await askToDelete(keyOf(object), question, t('admin.revoke'))) return
  let partly = false
  await attempt(async () => {
    if (radios && !await mayTake(readRadios(radios), replaced || object.number as number)) return
    if (replaced) await saveContact(replaced, contact) // the server moves these details to the new unit
    const query = replaced ? `?instead=${replaced}` : ''
    const path = `/${props.kind.id}/${encodeURIComponent(String(keyOf(object)))}${query}`
    const newPassword = password ? { password } : {}
    const body = wrapped ? { [singular]: object, ...newPassword } : object
    const reply = await put<Record<string, unknown>>(path, body)
    const saved = (reply?.[singular] as Row | undefined) ?? reply
    if (inBook(replaced)) table.value.delete(replaced)
    if (saved) table.value.set(keyOf(saved) ?? keyOf(object), saved)
    isNew.value = false // the unit exists even if saving its contact details fails
    editing.value = { ...saved, ...contact }
    partly = props.kind.id === 'units' && !replaced
    if (partly) await saveContact(saved.number as number, contact)
    issueSheet(saved, reply?.password as string | undefined)
    editing.value = undefined
  }, (err) => (partly ? t('people.half_saved', { why: explain(err) }) : explain(err)))
}
/** Issues an account sheet if the server returned a password. */
function issueSheet(saved: Row, password?: string) {
  if (!password) return
  const number = saved.unit ?? 0
  const account = props.kind.id === 'users'
    ? { user: saved.name, password }
    : { username: saved.username, secret: password } // an extension's SIP account
  emit('credentials', [{ number, name: record.nameOf(number), ...account }])
  toast(t('sheets.made'), 'warn')
}
async function remove(r: Row) {
  const question = t('admin.confirm_delete', { what: String(r.name ?? keyOf(r)) })
  // An extension has its unit's number, but the unit stays.
  const isMeant = props.kind.id === 'extensions'
    ? ask(question, t('ui.delete'), true)
    : askToDelete(keyOf(r), question, t('ui.delete'))
  if (!await isMeant) return
  if (await attempt(() => del(`/${props.kind.id}/${encodeURIComponent(String(keyOf(r)))}?revision=${r.revision ?? 0}`))) {
    table.value.delete(keyOf(r))
    editing.value = undefined
  }
}
</script>

<template>
  <div class="panel col grow body">
    <div class="row">
      <input v-model="searchText" :placeholder="$t('ui.find')" />
      <span class="grow dim">{{ $t('admin.rows', { n: rows.length }) }}</span>
      <button class="primary" :data-testid="`${kind.id}-add`" @click="add"><Icon name="plus" /> {{ $t('ui.add') }}</button>
    </div>
    <EmptyPanel v-if="!rows.length" :icon="objects.length ? 'search' : 'box'">
      {{ $t(objects.length ? 'admin.no_match' : 'admin.none', { what: $t(`admin.one_${kind.id}`) }) }}
    </EmptyPanel>
    <div class="scroll">
      <table v-if="rows.length">
        <thead>
          <tr>
            <th v-for="c in kind.columns" :key="c" :title="label(c)">{{ heading(c) }}</th>
            <th v-if="kind.id === 'extensions'">{{ $t('phones.title') }}</th>
            <th><span class="sr">{{ $t('equipment.actions') }}</span></th>
          </tr>
        </thead>
        <LongList v-slot="{ row: r }" :rows="rows" :by="keyOf" tag="tbody">
          <tr :data-testid="`${kind.id}-${keyOf(r)}`">
            <td v-for="c in kind.columns" :key="c" :class="{ bad: (c === 'disabled' || c === 'revoked') && cellText(r, c) }">
              {{ cellText(r, c) || '–' }} <ShadowNote v-if="c === kind.key" :number="dialled(r)" />
            </td>
            <td v-if="kind.id === 'extensions'"><PhoneState :unit="r.unit!" /></td>
            <td class="row-actions">
              <button
                v-if="kind.id === 'units' && inBook(dialled(r))" class="small" :title="$t('people.give_id_hint')"
                :data-testid="`id-${r.number}`" @click="giveId(r)"
              >
                {{ $t('people.give_id') }}
              </button> <button v-if="lacksNumber(r)" class="small" :data-testid="`number-${r.number}`" @click="giveNumber(r)">
                {{ $t('people.give_number') }}
              </button> <button
                v-if="kind.id === 'users'" class="small" :disabled="!!r.disabled" :data-testid="`invite-${r.name}`" @click="inviting = String(r.name)"
              >
                {{ $t('invite.open_dialog') }}
              </button> <button class="small" @click="edit(r)">{{ $t('ui.edit') }}</button>
            </td>
          </tr>
        </LongList>
      </table>
      <StrangePhones v-if="kind.id === 'extensions'" />
    </div>
    <ObjectForm
      v-if="editing" :key="`${isNew} ${editing.revision}`" :kind="kind" :object="editing" :is-new="isNew" @save="save" @remove="remove(editing)"
      @close="editing = undefined"
    />
    <InviteDialog v-if="inviting" :user="inviting" @close="inviting = ''" />
  </div>
</template>

<style scoped>.body { min-height: 0; }</style>
