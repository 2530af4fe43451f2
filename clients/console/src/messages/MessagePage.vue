<script setup lang="ts">
import EmptyPanel from '../ui/EmptyPanel.vue'
import Icon from '../ui/Icon.vue'
import { computed, ref, watch } from 'vue'
import { useDeliveries } from '../delivery/store'
import { useI18n } from 'vue-i18n'
import { marked } from '../plans/marked'
import { search } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import HomeSite from '../sites/HomeSite.vue'
import LongList from '../ui/LongList.vue'
import NumberPicker from '../people/NumberPicker.vue'
import { saveTable } from '../ui/table'
import { stamp } from '../ui/time'
import type { Num } from '../wire/types'
import Composer from './Composer.vue'
import MessageItem from './MessageItem.vue'
import { useMessages } from './store'
import { messageRows } from './table'
import { textOf } from './text'
import ThreadView from './ThreadView.vue'

const messages = useMessages()
const record = useRecord()
const session = useSession()
const { t } = useI18n()
/** The search in the messages' texts. */
const searchText = ref('')
/** The search in the threads' names. */
const filter = ref('')

/** The thread number under which a draft to several recipients is kept. */
const TO_SEVERAL = 0

const list = computed(() => {
  const known = new Set<Num>([...messages.threads.keys(), ...record.groups.keys(), ...record.positions.keys()])
  const typed = filter.value.trim()
  if (typed) for (const u of record.unitList) if (!u.revoked) known.add(u.number)
  const all = [...known].map((number) => ({ number, name: messages.threadName(number) }))
  return (typed ? search(all, typed, session.site?.number ?? 0) : all).map(({ number: n, name }) => {
    const last = messages.threads.get(n)?.at(-1)
    return { n, name, last, unread: messages.unreadCount(n), at: last?.at ?? 0 }
  }).sort((a, b) => b.at - a.at || a.n - b.n)
})
const unsigned = computed(() => messages.unsigned)
/** Exports the search results, or the whole open conversation. */
async function save() {
  const n = messages.current
  await attempt(async () => {
    if (!messages.found && n) await record.loadMessages({ to: n, limit: 200 }, 5000)
    const list = messages.found ?? messages.threads.get(n ?? 0) ?? []
    await useDeliveries().load(list.filter((m) => m.sign).map((m) => m.id))
    saveTable(`${t('messages.title')} ${messages.found ? searchText.value : record.nameOf(n)}`, messageRows(list))
  })
}
watch(searchText, () => { if (!searchText.value) messages.found = undefined })
</script>

<template>
  <div class="page three">
    <aside class="panel col">
      <div class="row">
        <h2 class="grow">{{ $t('messages.title') }}</h2>
        <button class="small" :class="{ on: messages.several }" @click="messages.several = !messages.several">{{ $t('messages.several') }}</button>
      </div>
      <input v-model="filter" :placeholder="$t('ui.find')" />
      <button v-if="unsigned.length" class="danger" @click="messages.open(messages.threadsOf(unsigned[0]!)[0]!)">
        <Icon name="pen" /> {{ $t('messages.unsigned', { n: unsigned.length }) }}
      </button>
      <div class="scroll">
        <LongList v-slot="{ row: thread }" :rows="list" :by="(x) => x.n" tag="ul" :height="56"><li>
          <button
            class="plain" :class="{ on: messages.current === thread.n && !messages.several }" :data-testid="`thread-${thread.n}`"
            @click="messages.open(thread.n)"
          >
            <span class="row">
              <b class="grow ellipsis">{{ thread.name }} <HomeSite :number="thread.n" /></b>
              <small class="dim">{{ thread.at ? stamp(thread.at) : '' }}</small>
            </span>
            <span class="row last">
              <span class="grow ellipsis dim">
                {{ thread.last ? marked(thread.last, textOf(thread.last) || $t('messages.files')) : thread.n }}
              </span>
              <b v-if="thread.unread" class="count">{{ thread.unread }}</b>
            </span>
          </button>
        </li></LongList>
        <p v-if="filter.trim() && !list.length" class="empty">{{ $t('ui.nobody') }}</p>
      </div>
    </aside>
    <section class="panel col thread" :class="{ reading: messages.current && !messages.found && !messages.several }">
      <form class="row" data-always @submit.prevent="attempt(() => messages.search(searchText))">
        <input
          v-model="searchText" class="grow" type="search" data-testid="message-search" :placeholder="$t('messages.search')"
        /><button>{{ $t('ui.search') }}</button>
        <button v-if="session.has('export') && (messages.found || messages.current)" type="button" data-testid="message-export" @click="save">
          <Icon name="down" /> {{ $t('duty.table') }}
        </button>
      </form>
      <template v-if="messages.found">
        <p class="dim">{{ $t('messages.found', { n: messages.found.length }) }}</p>
        <div class="scroll col"><MessageItem v-for="m in messages.found" :key="m.id" :message="m" show-to /></div>
      </template>
      <template v-else-if="messages.several">
        <h2>{{ $t('messages.several_title') }}</h2>
        <NumberPicker v-model="messages.severalTo" :kinds="['position', 'group', 'unit']" />
        <span class="grow"></span>
        <Composer :to="messages.severalTo" :thread="TO_SEVERAL" aside @sent="messages.severalTo = []; messages.several = false" />
      </template>
      <ThreadView
        v-else-if="messages.current" :key="record.currentNumber(messages.current)"
        :number="record.currentNumber(messages.current)"
      />
      <EmptyPanel v-else icon="mail">{{ $t('messages.choose') }}</EmptyPanel>
    </section>
  </div>
</template>

<style scoped>
.three { display: grid; grid-template-columns: minmax(16rem, 22rem) 1fr; grid-template-rows: minmax(0, 1fr); } .three > * { min-height: 0; }
aside :deep(ul) { list-style: none; margin: 0; padding: 0; }
li button { width: 100%; text-align: left; display: grid; grid-template-columns: minmax(0, 1fr); height: auto; padding: .4rem .5rem; }
li b { font-size: 1.05rem; }
.last { flex-wrap: nowrap; font-size: .9rem; } .count { background: var(--wait); color: var(--wait-ink); border-radius: 1rem; padding: 0 .45rem; }
</style>
