<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import GroupOptions from '../groups/GroupOptions.vue'
import { move } from '../groups/move'
import { matches, siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import HomeSite from '../sites/HomeSite.vue'
import { attempt } from '../ui/fault'
import LongList from '../ui/LongList.vue'
import NumberPicker from '../people/NumberPicker.vue'
import type { Member, Num } from '../wire/types'
import { del, put } from '../wire/http'

const record = useRecord()
const session = useSession()
const chosen = ref<Num | undefined>(record.groupList[0]?.number)
watch(() => record.groupList[0], (first) => { chosen.value ??= first?.number })
/** Another site's group may go and return. The choice stays, so that nobody is added to another group by mistake. */
const group = computed(() => (chosen.value && record.groups.has(chosen.value) ? chosen.value : undefined))
const picked = ref<Num[]>([])
const members = computed(() =>
  [...record.members.values()].filter((m) => m.group === group.value).sort((a, b) => a.unit - b.unit))
const wanted = ref('')
const rows = computed(() => members.value.filter((m) => matches(wanted.value, record.nameOf(m.unit), m.unit)))
watch(group, (g) => { if (g) void attempt(() => record.loadMembers(g)) }, { immediate: true })

async function set(m: Member) {
  if (await attempt(() => put(`/groups/${m.group}/members/${m.unit}`, m))) record.members.set(`${m.group}/${m.unit}`, m)
}
async function add() {
  for (const unit of picked.value) await set({ group: group.value!, unit, talk: true, priority: 0 })
  picked.value = []
}
/** Each site adds its own people to a shared group. */
const own = (units: Num[]) => units.filter((n) => siteOf(n) === session.site?.number)
async function addAll(units: Num[], to: Num) {
  await move({ units, to })
  await attempt(() => record.loadMembers(to))
}
async function remove(m: Member) { if (await attempt(() => del(`/groups/${m.group}/members/${m.unit}`))) record.members.delete(`${m.group}/${m.unit}`) }
</script>

<template>
  <div class="panel col grow body">
    <div v-if="record.groupList.length" class="row">
      <select v-model="chosen" :aria-label="$t('journal.group')"><GroupOptions :chosen="group" numbered /></select>
      <span v-if="group" class="dim">{{ $t('admin.members_n', { n: members.length }) }}</span>
      <input
        v-model="wanted" type="search" :placeholder="$t('people.find_member')" :aria-label="$t('people.find_member')"
        data-testid="member-find"
      />
    </div>
    <div v-if="group" class="row top">
      <NumberPicker v-model="picked" class="grow" :kinds="['unit']" :except="members.map((m) => m.unit)">
        <template #all="{ numbers }">
          <button
            v-if="own(numbers).length > 1" type="button" class="small" data-testid="members-add-all"
            @click="addAll(own(numbers), group)"
          >
            ＋ {{ $t('admin.members_add_all', { n: own(numbers).length }) }}
          </button>
        </template>
        <template #excepted="{ names }"><p class="dim">{{ $t('people.already', { names }) }}</p></template>
      </NumberPicker>
      <button class="primary" :disabled="!picked.length" @click="add">
        {{ picked.length ? $t('admin.members_add', { n: picked.length }) : $t('admin.members_add_none') }}
      </button>
    </div>
    <div v-if="group" class="scroll"><table>
      <thead>
        <tr>
          <th>{{ $t('field.unit') }}</th><th>{{ $t('field.talk') }}</th><th>{{ $t('field.priority') }}</th>
          <th><span class="sr">{{ $t('equipment.actions') }}</span></th>
        </tr>
      </thead>
      <LongList v-slot="{ row: m }" :rows="rows" :by="(m) => m.unit" tag="tbody"><tr>
        <td>{{ record.nameOf(m.unit) }} <span class="num">{{ m.unit }}</span> <HomeSite :number="m.unit" /></td>
        <td>
          <label class="inline">
            <input type="checkbox" :checked="m.talk" @change="set({ ...m, talk: !m.talk })" />{{ m.talk ? $t('admin.may_talk') : $t('groups.listen_only') }}
          </label>
        </td>
        <td>
          <select
            :value="m.priority" :aria-label="$t('field.priority')"
            @change="set({ ...m, priority: Number(($event.target as HTMLSelectElement).value) })"
          >
            <option v-for="p in 8" :key="p" :value="p - 1">{{ p - 1 }}</option>
          </select>
        </td>
        <td class="row-actions"><button class="small" @click="remove(m)">{{ $t('ui.remove') }}</button></td>
      </tr></LongList></table></div>
    <p v-if="!group" class="empty">
      {{ chosen ? $t('admin.group_gone', { name: record.nameOf(chosen) }) : $t('townships.no_groups') }}
    </p>
    <p v-else-if="!rows.length" class="empty">{{ $t(members.length ? 'ui.nobody' : 'admin.no_members') }}</p>
    <p v-if="record.groups.get(group ?? 0)?.open" class="warn">{{ $t('admin.open_to_all') }}</p>
  </div>
</template>

<style scoped>
.body { min-height: 0; } .top { align-items: flex-start; }
td { vertical-align: middle; } td select { min-height: 1.8rem; padding-top: 0; padding-bottom: 0; }
</style>
