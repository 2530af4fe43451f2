<script setup lang="ts">
import { computed, onMounted, ref } from 'vue'
import { useRadios } from '../radios/store'
import UnownedRadios from '../radios/UnownedRadios.vue'
import { inBook } from '../record/find'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import LongList from '../ui/LongList.vue'
import { save, send } from '../wire/http'
import { lookUp, treeOf, within } from './book'
import PersonName from './PersonName.vue'
import ReachButtons from './ReachButtons.vue'
import StateOf from './StateOf.vue'
import { usePeople } from './store'
import InviteDialog from '../phone/invite/InviteDialog.vue'
import { useRecord } from '../record/store'

const people = usePeople()
const radios = useRadios()
const session = useSession()
onMounted(useRecord().needNames)
const text = ref('')
const branch = ref('')
const onlineOnly = ref(false)
const inviting = ref(false)
const tree = computed(() => [...treeOf(people.bySite.own), ...treeOf(people.bySite.others)])
/** Other sites' people show only in their own branches, or in a search. */
const listed = computed(() => people.bySite.own.concat(branch.value || text.value.trim() ? people.bySite.others : []))
const shown = computed(() => lookUp(listed.value.filter((p) => within(p, branch.value)
  && (!onlineOnly.value || people.isOnline(p.number))), text.value, session.site?.number ?? 0))
onMounted(() => attempt(async () => { await Promise.all([people.load(), people.loadAway()]) }))

async function download(): Promise<void> {
  const file = await send('GET', '/contacts/export?own=1', undefined, {}, 60000)
  save(URL.createObjectURL(await file.blob()), 'contacts.csv')
}
</script>

<template>
  <div class="page book">
    <nav class="panel scroll tree" :aria-label="$t('people.org')">
      <button class="plain" :class="{ on: !branch }" data-testid="org-all" @click="branch = ''">
        {{ $t(people.bySite.others.length ? 'people.own_site' : 'people.all') }}
        <span class="num">{{ people.bySite.own.length }}</span>
      </button>
      <button
        v-for="b in tree" :key="b.path" class="plain" :class="{ on: branch === b.path }" :style="{ paddingLeft: `${0.75 + b.depth}rem` }" :title="b.path"
        :data-testid="`org-${b.path}`" @click="branch = b.path"
      >
        {{ b.name }} <span class="num">{{ b.count }}</span>
      </button>
    </nav>
    <section class="panel col">
      <div class="row">
        <input v-model="text" class="grow" type="search" data-testid="people-find" :placeholder="$t('people.find')" :aria-label="$t('people.find')" />
        <label class="inline"><input v-model="onlineOnly" type="checkbox" />{{ $t('people.only_online') }}</label>
        <span class="dim" data-testid="people-shown">{{ $t('people.shown', { n: shown.length }) }}</span>
        <UnownedRadios v-if="radios.mayList" />
        <button v-if="session.has('patch') || session.has('admin_users')" data-testid="invite-open" @click="inviting = true">
          {{ $t('invite.open_dialog') }}
        </button>
        <button v-if="session.has('export')" data-testid="people-export" @click="attempt(download)"><Icon name="down" /> {{ $t('people.export') }}</button>
      </div>
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th>{{ $t('people.name') }}</th><th>{{ $t('people.duty') }}</th><th>{{ $t('people.org') }}</th>
              <th>{{ $t('people.state') }}</th><th>{{ $t('people.reach') }}</th>
            </tr>
          </thead>
          <LongList v-slot="{ row: p }" tag="tbody" :rows="shown" :by="(p) => p.number">
            <tr :data-testid="`person-${p.number}`">
              <td>
                <b><PersonName :unit="p.number" /></b> <span v-if="!inBook(p.number)" class="num">{{ p.number }}</span>
              </td>
              <td>{{ p.duty }}</td><td>{{ p.org.replaceAll('/', ' / ') }}</td>
              <td><StateOf v-if="!inBook(p.number)" :unit="p.number" /><span v-else class="dim">{{ $t('people.in_book') }}</span></td>
              <td><ReachButtons :person="p" :rings="people.rings(p.number)" /></td>
            </tr>
          </LongList>
        </table>
        <p v-if="!shown.length" class="empty">{{ $t(people.people.length ? 'people.none' : 'people.empty') }}</p>
      </div>
    </section>
    <InviteDialog v-if="inviting" :org="branch || undefined" @close="inviting = false" />
  </div>
</template>

<style scoped>
.book { display: grid; grid-template-columns: minmax(11rem, 17rem) minmax(0, 1fr); grid-template-rows: minmax(0, 1fr); } .book > section { min-height: 0; }
.tree { display: flex; flex-direction: column; } .tree button { text-align: left; overflow: hidden; text-overflow: ellipsis; flex: none; }
td:nth-child(4) { white-space: nowrap; }
</style>
