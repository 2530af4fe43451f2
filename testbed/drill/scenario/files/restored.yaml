# 一个站点从备份恢复。怎样写情景，见 testbed/drill/scenario/MANUAL.md。
name: restored
title: 站点从备份恢复
about: 第二个站点做了备份，之后第一个站点继续写消息。第二个站点丢失全部数据，从备份恢复，重新得到备份以后确认过的内容，都只有一份。

values:
  messages: 100       # before the backup, and as many after it

sites:
  site 1: {}
  site 2: {}

links:
  link: {between: [site 1, site 2], bearer: internet, rate: 2 Mbit/s, delay: 20ms}

groups:
  指挥: {home: site 1, with: site 2}

timeline:               # 只有第一个站点在写：第二个站点在备份以后写的内容会随它丢失
  - at: 0s
    write: {at: site 1, group: 指挥, messages: $messages, size: 1 kB}
  - at: 0s
    photos: {at: site 1, group: 指挥, size: 100 kB}
  - at: 1s
    wait: {for: recordings, limit: 2m}
  - at: 1s
    say: 第二个站点备份
    back up: site 2
  - at: 1s
    write: {at: site 1, group: 指挥, messages: $messages, size: 1 kB}
  - at: 1s
    photos: {at: site 1, group: 指挥, size: 100 kB}
  - at: 2s
    wait: {for: recordings, limit: 2m}
  - at: 2s
    say: 第二个站点丢失全部数据，从备份恢复
    restore: site 2
  - at: 2s
    wait: {for: everything, limit: 2m}

figures:
  whole_again_s: whole_again_s
  messages: messages
  lost: lost
  doubled: doubled
  photos: attachments_sent
  photos_arrived: attachments_delivered
  photos_lost: attachments_lost

checks:
  lost: at most 0
  doubled: at most 0
  photos_lost: at most 0
