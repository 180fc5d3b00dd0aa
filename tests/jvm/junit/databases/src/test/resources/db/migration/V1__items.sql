create table item (id varchar(40) primary key, amount int not null);
