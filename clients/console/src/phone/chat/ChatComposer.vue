<script setup lang="ts">
import { computed, ref } from 'vue'
import WayLines from '../../thin/WayLines.vue'
import Icon from '../../ui/Icon.vue'
import type { Num } from '../../wire/types'
import { useCompose } from '../compose'
import { useFeed } from '../feed'
import { zh } from '../phone_texts'
import { usePlace } from '../place'
import { useView } from '../view'
import { words } from '../words'
import { useAddress } from './address'
import NoteKey from './NoteKey.vue'
import { useChats } from './store'

/** The input field of a conversation. Photos, voice notes and quick reports are behind its plus key. */
const props = defineProps<{ chat: Num }>()
const [compose, chats, feed, place, view] = [useCompose(), useChats(), useFeed(), usePlace(), useView()]
const address = useAddress()
const panel = ref<'' | 'tools' | 'reports'>('')
const copiedTo = computed(() => address.copies(props.chat).map(chats.nameOf).join('、'))
const draft = computed(() => {
  const [to, text] = [address.recipients(props.chat), compose.text.trim()]
  return to.length && text ? { to, text, precedence: 'routine' as const } : undefined
})

function onFilesChosen(e: Event) {
  const field = e.target as HTMLInputElement
  panel.value = ''
  void compose.photos([...field.files ?? []]).then(() => { field.value = '' })
}
function report(kind: string) {
  panel.value = ''
  void compose.report(kind, place.fresh)
}
</script>

<template>
  <div class="composer">
    <small v-if="copiedTo" class="warn" data-testid="copied-to">{{ words.chat.copy_to(copiedTo) }}</small>
    <small v-if="feed.exercise" class="warn">{{ words.write.say_real }}</small>
    <WayLines class="warn" :of="draft" />
    <form @submit.prevent="compose.send()">
      <textarea
        rows="1" data-testid="text" :value="compose.text" :aria-label="words.write.text"
        :placeholder="words.urgent.to(chats.nameOf(address.partner(chat)))"
        @input="compose.note(($event.target as HTMLTextAreaElement).value)" @focus="panel = ''"
      ></textarea>
      <button
        type="button" class="plain round" data-testid="attach" :aria-label="words.chat.attach" :aria-expanded="!!panel"
        @click="panel = panel ? '' : 'tools'"
      >
        <Icon name="attach" />
      </button>
      <button v-show="compose.text.trim()" class="primary" data-testid="send">{{ words.send }}</button>
    </form>
    <div v-if="panel === 'reports'" class="reports">
      <button v-for="(k, i) in words.write.kinds" :key="k" @click="report(zh.write.kinds[i])">{{ k }}</button>
    </div>
    <div v-show="panel === 'tools'" class="tiles">
      <label class="button">
        <span class="disc"><Icon name="image" /></span>{{ words.write.album }}
        <input type="file" accept="image/*,video/*" multiple data-testid="album" @change="onFilesChosen" />
      </label>
      <button data-testid="tab-film" @click="view.filming = true">
        <span class="disc"><Icon name="photo" /></span>{{ words.tabs.film }}
      </button>
      <NoteKey v-if="panel" />
      <button data-testid="report" @click="panel = 'reports'">
        <span class="disc"><Icon name="place" /></span>{{ words.write.report }}
      </button>
      <label class="small"><input v-model="compose.original" type="checkbox" />{{ words.write.original }}</label>
    </div>
  </div>
</template>
